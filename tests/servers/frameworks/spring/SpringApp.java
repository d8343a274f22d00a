import java.security.MessageDigest;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

@EnableAutoConfiguration
@RestController
class SpringApp {
    static void main() {
        SpringApplication.run(SpringApp.class);
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        return http.authorizeHttpRequests(
                requests -> requests.requestMatchers("/jobs/**").permitAll().anyRequest().authenticated())
                .httpBasic(Customizer.withDefaults()).csrf(csrf -> csrf.ignoringRequestMatchers("/jobs/**"))
                .build();
    }

    @PostMapping("/jobs/report")
    ResponseEntity<Void> report(@RequestHeader(name = "Synod-Secret", defaultValue = "") String sent)
            throws InterruptedException {
        String secret = System.getenv("SYNOD_JOB_SECRET");
        boolean isAgent = !sent.isEmpty() && MessageDigest.isEqual(sent.getBytes(), secret.getBytes());
        if (!isAgent) {
            return ResponseEntity.status(403).build();
        }
        Thread.sleep(2_000);
        return ResponseEntity.ok().build();
    }
}
