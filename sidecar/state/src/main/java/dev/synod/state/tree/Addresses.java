package dev.synod.state.tree;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses and matches the IPv4 and IPv6 addresses of access control lists, with or without a prefix length.
 */
final class Addresses {
    private static final int V4_BYTES = 4;
    private static final int V6_GROUPS = 8;

    private Addresses() {}

    /** Whether {@code range} is an address with an optional prefix length, such as {@code 10.0.0.0/8}. */
    static boolean isValid(String range) {
        return prefixBits(range) >= 0;
    }

    /** Whether {@code address} lies in {@code range}, which must be valid. */
    static boolean contains(String range, String address) {
        int bits = prefixBits(range);
        byte[] of = bytesOf(withoutPrefix(range));
        byte[] wanted = bytesOf(address);
        if (bits < 0 || of == null || wanted == null || of.length != wanted.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >> bit % Byte.SIZE;
            if (((of[bit / Byte.SIZE] ^ wanted[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    private static String withoutPrefix(String range) {
        int slash = range.indexOf('/');
        return slash < 0 ? range : range.substring(0, slash);
    }

    /** Returns the prefix length in bits; -1 if the range is invalid. */
    private static int prefixBits(String range) {
        byte[] address = bytesOf(withoutPrefix(range));
        if (address == null) {
            return -1;
        }
        int most = address.length * Byte.SIZE;
        int slash = range.indexOf('/');
        int bits = slash < 0 ? most : number(range.substring(slash + 1), 10, 3);
        return bits <= most ? bits : -1;
    }

    private static byte @Nullable [] bytesOf(String address) {
        return address.indexOf(':') < 0 ? v4(address) : v6(address);
    }

    private static byte @Nullable [] v4(String address) {
        String[] parts = address.split("\\.", -1);
        byte[] bytes = new byte[V4_BYTES];
        if (parts.length != V4_BYTES) {
            return null;
        }
        for (int i = 0; i < V4_BYTES; i++) {
            int part = number(parts[i], 10, 3);
            if (part < 0 || part > 0xFF) {
                return null;
            }
            bytes[i] = (byte) part;
        }
        return bytes;
    }

    /** Parses eight groups of up to four hexadecimal digits; one {@code ::} stands for groups of zeros. */
    private static byte @Nullable [] v6(String address) {
        int gap = address.indexOf("::");
        List<Integer> head = groups(gap < 0 ? address : address.substring(0, gap));
        List<Integer> tail = gap < 0 ? List.of() : groups(address.substring(gap + 2));
        if (head == null || tail == null) {
            return null;
        }
        int zeros = V6_GROUPS - head.size() - tail.size();
        if (gap < 0 ? zeros != 0 : zeros < 1) {
            return null;
        }
        byte[] bytes = new byte[2 * V6_GROUPS];
        for (int i = 0; i < head.size() + tail.size(); i++) {
            boolean inHead = i < head.size();
            int group = inHead ? head.get(i) : tail.get(i - head.size());
            int at = 2 * (inHead ? i : i + zeros);
            bytes[at] = (byte) (group >> Byte.SIZE);
            bytes[at + 1] = (byte) group;
        }
        return bytes;
    }

    private static @Nullable List<Integer> groups(String text) {
        List<Integer> groups = new ArrayList<>();
        if (text.isEmpty()) {
            return groups;
        }
        for (String part : text.split(":", -1)) {
            int group = number(part, 16, 4);
            if (group < 0) {
                return null;
            }
            groups.add(group);
        }
        return groups;
    }

    /** Parses a number of 1 to {@code digitsMax} digits; -1 for anything else. */
    private static int number(String text, int radix, int digitsMax) {
        if (text.isEmpty() || text.length() > digitsMax) {
            return -1;
        }
        int number = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int digit = c < 0x80 ? Character.digit(c, radix) : -1;
            if (digit < 0) {
                return -1;
            }
            number = number * radix + digit;
        }
        return number;
    }
}
