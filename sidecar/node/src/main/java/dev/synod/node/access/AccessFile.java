package dev.synod.node.access;

import dev.synod.api.TextFile;
import dev.synod.node.access.Rules.WrongRuleException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file of access rules, which is read again when it changes. */
final class AccessFile {
    private static final Logger LOG = LoggerFactory.getLogger(AccessFile.class);

    private final Path path;
    private volatile Rules rules;
    private byte[] content;
    private String lastRefusal = "";

    /** Reads the rules for the first time. */
    AccessFile(Path path) throws IOException, WrongRuleException {
        this.path = path;
        this.content = Files.readAllBytes(path);
        this.rules = parse(content);
    }

    private Rules parse(byte[] bytes) throws IOException, WrongRuleException {
        return Rules.parse(path.toString(), TextFile.read(path.toString(),
                new java.io.ByteArrayInputStream(bytes)));
    }

    /** The current rules. Any thread may call this. */
    Rules rules() {
        return rules;
    }

    /**
     * Reads the file again if it has changed. If it is invalid, the previous rules stay in force. May block.
     *
     * @return whether new rules are in force
     */
    synchronized boolean refresh() {
        try {
            byte[] found = Files.readAllBytes(path);
            if (Arrays.equals(found, content)) {
                lastRefusal = "";
                return false;
            }
            rules = parse(found);
            content = found;
            lastRefusal = "";
            LOG.info("the access file {} has changed, and its new rules are in force", path);
            return true;
        } catch (IOException | WrongRuleException e) {
            String refusal = String.valueOf(e.getMessage());
            if (!refusal.equals(lastRefusal)) {
                lastRefusal = refusal;
                LOG.error("the access file has changed but cannot be used, so the previous rules stay: {}",
                        refusal);
            }
            return false;
        }
    }
}
