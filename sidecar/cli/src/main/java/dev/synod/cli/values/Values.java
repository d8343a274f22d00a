package dev.synod.cli.values;

import com.google.protobuf.ByteString;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Input;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.state.Limits;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Shows values as text if they are UTF-8, and otherwise in base64, which the name of the field says. */
public final class Values {
    private Values() {}

    /** The text, or {@code base64:} and the encoded bytes. */
    public static String text(ByteString value) {
        return value.isValidUtf8()
                ? value.toString(StandardCharsets.UTF_8)
                : "base64:" + Base64.getEncoder().encodeToString(value.toByteArray());
    }

    /** Adds {@code value}, or {@code valueBase64} if the value is not text. */
    public static Tree with(Tree tree, ByteString value) {
        return value.isValidUtf8()
                ? tree.with("value", value.toString(StandardCharsets.UTF_8))
                : tree.with("valueBase64", Base64.getEncoder().encodeToString(value.toByteArray()));
    }

    /** The bytes of an argument; {@code -} stands for standard input. */
    public static ByteString ofArgument(String argument) {
        if (!argument.equals("-")) {
            return ByteString.copyFromUtf8(argument);
        }
        byte[] bytes = Input.standard(Limits.VALUE_BYTES_MAX + 1); // the input may be endless
        if (bytes.length > Limits.VALUE_BYTES_MAX) {
            throw new CommandException(ExitStatus.USAGE, """
                    the value has more than %s bytes, the maximum; store it elsewhere, and put its address \
                    here"""
                    .formatted(Limits.VALUE_BYTES_MAX));
        }
        return ByteString.copyFrom(bytes);
    }

    static Tree tree(KeyValue value, boolean keysOnly) {
        Tree tree = new Tree().with("key", value.getKey());
        if (!keysOnly) {
            with(tree, value.getValue());
        }
        return tree
                .with("createRevision", value.getCreateRevision())
                .with("modRevision", value.getModRevision())
                .with("version", value.getVersion())
                .withIf(value.getBoundSessionId() != 0, "boundSessionId", value.getBoundSessionId());
    }

    static KeyRange range(String key, boolean prefix) {
        return prefix
                ? KeyRange.newBuilder().setPrefix(key).build()
                : KeyRange.newBuilder().setKey(key).build();
    }
}
