import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.Value;
import java.time.Duration;

public final class Shop {
    public static void main(String[] arguments) throws Exception {
        try (Coordination c = Coordination.connect();
                LockHandle lock = c.lock("orders/42").acquire(Duration.ofSeconds(30))) {
            c.values().put("sold", Value.of("order 42"));
            System.out.println("fencing token " + lock.fencingToken().value());
        }
    }
}
