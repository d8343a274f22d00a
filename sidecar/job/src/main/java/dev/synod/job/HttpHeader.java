package dev.synod.job;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A header of a request that an agent sends to its own pod.
 *
 * @param value in a job, it may refer to Secrets, as in {@code Bearer ${secret:jobs/token}}
 */
public record HttpHeader(String name, String value) {
    private static final Pattern SECRET =
            Pattern.compile("\\$\\{secret:([a-z0-9][-a-z0-9.]{0,252}/\\.?[-\\w][-.\\w]{0,251})}");

    /** Reads {@code Name: value}. No message repeats the value, which may be secret. */
    public static HttpHeader parse(String text) throws InvalidJobException {
        String[] parts = text.split(":", 2);
        if (parts.length < 2 || !parts[0].matches("[-\\w]{1,64}") || !isValue(parts[1])) {
            throw new InvalidJobException(
                    "a header is invalid; write header=\"Name: value\", with printable ASCII characters");
        }
        if (parts[0].matches("(?i)Synod-.*|Content-Length|Transfer-Encoding|Upgrade")) {
            throw new InvalidJobException(
                    "the header %s is reserved for the agent; remove it".formatted(parts[0]));
        }
        if (SECRET.matcher(parts[1]).replaceAll("").contains("${")) {
            throw new InvalidJobException(
                    "the header %s has an invalid reference; write ${secret:NAME/KEY}".formatted(parts[0]));
        }
        return new HttpHeader(parts[0], parts[1].strip());
    }

    /** Whether a header can contain this text. */
    public static boolean isValue(String text) {
        return text.matches("[ -~]{0,8192}");
    }

    /** The keys of Secrets in the value, each as {@code NAME/KEY}. */
    public List<String> secrets() {
        return SECRET.matcher(value).results().map(found -> found.group(1)).toList();
    }

    /** This header with the content of its {@link #secrets}. */
    public HttpHeader with(Map<String, String> secrets) {
        return new HttpHeader(name, SECRET.matcher(value)
                .replaceAll(found -> Matcher.quoteReplacement(secrets.getOrDefault(found.group(1), ""))));
    }
}
