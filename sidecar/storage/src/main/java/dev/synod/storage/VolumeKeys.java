package dev.synod.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keys of a volume. The first one encrypts new files. The others only decrypt existing files, so that a
 * key can be replaced while the member works. Without keys, new files are not encrypted.
 */
public final class VolumeKeys {
    /** No keys, for volumes that are not encrypted. */
    public static final VolumeKeys NONE = new VolumeKeys(List.of(), false, bytes -> {});

    private static final int KEY_BYTES = 32;
    private static final String MAC = "HmacSHA256";
    private static final long MAGIC = 0x53594E4F_444B4559L; // "SYNODKEY"
    private static final int SALT_BYTES = 32;
    private static final int PREFIX_BYTES = 2 * Long.BYTES + SALT_BYTES;

    /** A key, and the start of its digest, by which files refer to it. */
    private record Key(long id, SecretKeySpec secret) {}

    private final List<Key> keys;
    private final boolean encrypting;
    private final Consumer<byte[]> random;

    private VolumeKeys(List<Key> keys, boolean encrypting, Consumer<byte[]> random) {
        this.keys = keys;
        this.encrypting = encrypting;
        this.random = random;
    }

    /**
     * Reads a text with a key in each line: 32 random bytes in Base64. The word {@code none} in place of the
     * first key ends the encryption of new files. Empty lines and lines that begin with # are ignored.
     *
     * @param source the name of the text for messages
     * @param random fills an array with random bytes
     * @throws IOException if the text contains anything else; the message says what to do
     */
    public static VolumeKeys parse(String text, String source, Consumer<byte[]> random) throws IOException {
        List<Key> keys = new ArrayList<>();
        boolean encrypting = true;
        int number = 0;
        for (String line : text.split("\\R", -1)) {
            number++;
            String content = line.strip();
            if (content.equals("none") && keys.isEmpty()) {
                encrypting = false;
            } else if (!content.isEmpty() && !content.startsWith("#")) {
                keys.add(key(content, source, number));
            }
        }
        if (keys.isEmpty()) {
            throw new IOException("%s contains no key; create one with: openssl rand -base64 32"
                    .formatted(source));
        }
        return new VolumeKeys(List.copyOf(keys), encrypting, random);
    }

    private static Key key(String text, String source, int line) throws IOException {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            bytes = new byte[0];
        }
        if (bytes.length != KEY_BYTES) {
            throw new IOException("""
                    line %s of %s is not a key, which is 32 bytes in Base64; create one with: openssl rand \
                    -base64 32"""
                    .formatted(line, source));
        }
        SecretKeySpec secret = new SecretKeySpec(bytes, MAC);
        return new Key(first(derive(secret, new byte[0])), secret);
    }

    private static long first(byte[] digest) {
        long id = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            id = id << Byte.SIZE | digest[i] & 0xFF;
        }
        return id;
    }

    private static byte[] derive(SecretKeySpec secret, byte[] salt) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(secret);
            return mac.doFinal(salt);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + MAC, e);
        }
    }

    /**
     * Encrypts a small file as a whole if there is a key: the word SYNODKEY, the id of the key, a salt, and
     * the content with ChaCha20-Poly1305.
     */
    public byte[] encrypted(byte[] content) {
        if (!encrypting) {
            return content;
        }
        byte[] salt = salt(SALT_BYTES);
        byte[] sealed = whole(Cipher.ENCRYPT_MODE, ofFile(current(), salt), content);
        return ByteBuffer.allocate(PREFIX_BYTES + sealed.length).putLong(MAGIC).putLong(current()).put(salt)
                .put(sealed).array();
    }

    /**
     * The content of a file that {@link #encrypted} wrote, with or without a key.
     *
     * @throws IOException if its key is missing, or it is damaged
     */
    public byte[] decrypted(byte[] file) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(file);
        if (file.length < PREFIX_BYTES || in.getLong() != MAGIC) {
            return file;
        }
        long id = in.getLong();
        if (!contain(id)) {
            throw new KeyMissingException("it is encrypted with the key %s, which is missing"
                    .formatted(Long.toHexString(id)));
        }
        byte[] salt = new byte[SALT_BYTES];
        in.get(salt);
        try {
            return whole(Cipher.DECRYPT_MODE, ofFile(id, salt),
                    Arrays.copyOfRange(file, PREFIX_BYTES, file.length));
        } catch (IllegalStateException e) {
            throw new IOException("it is damaged", e);
        }
    }

    private static byte[] whole(int mode, SecretKeySpec key, byte[] content) {
        try {
            Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
            cipher.init(mode, key, new IvParameterSpec(new byte[12])); // every file has a key of its own
            return cipher.doFinal(content);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("ChaCha20-Poly1305 refused the content", e);
        }
    }

    /** Whether new files are encrypted. */
    public boolean encrypt() {
        return encrypting;
    }

    /** The id of the key for new files, as messages show it; empty if they are not encrypted. */
    public String currentId() {
        return encrypting ? Long.toHexString(current()) : "";
    }

    /** Only the key with this id, which then encrypts; {@link #NONE} if there is no such key. */
    public VolumeKeys only(String id) {
        List<Key> found = keys.stream().filter(key -> Long.toHexString(key.id).equals(id)).toList();
        return found.isEmpty() ? NONE : new VolumeKeys(found, true, random);
    }

    /** Keys that encrypt as these do, and also read the files of the others. */
    public VolumeKeys alsoReading(VolumeKeys others) {
        List<Key> all = new ArrayList<>(keys);
        all.addAll(others.keys);
        return new VolumeKeys(List.copyOf(all), encrypting, random);
    }

    /** A random salt for a new file. */
    byte[] salt(int bytes) {
        byte[] salt = new byte[bytes];
        random.accept(salt);
        return salt;
    }

    /** The id of the key for new files. */
    long current() {
        return keys.getFirst().id;
    }

    /** Whether files with this key can be read. */
    boolean contain(long id) {
        return keys.stream().anyMatch(key -> key.id == id);
    }

    /** The key of one file. */
    SecretKeySpec ofFile(long id, byte[] salt) {
        for (Key key : keys) {
            if (key.id == id) {
                return new SecretKeySpec(derive(key.secret, salt), "ChaCha20");
            }
        }
        throw new IllegalArgumentException("no key has the id " + Long.toHexString(id));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VolumeKeys them && encrypting == them.encrypting && keys.equals(them.keys);
    }

    @Override
    public int hashCode() {
        return 31 * keys.hashCode() + Boolean.hashCode(encrypting);
    }

    /** Contains no secrets. */
    @Override
    public String toString() {
        return keys.stream().map(key -> Long.toHexString(key.id)).toList().toString();
    }
}
