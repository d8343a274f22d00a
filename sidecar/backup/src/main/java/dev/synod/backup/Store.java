package dev.synod.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** A place for files. Their names are relative, and have / between folders. */
interface Store extends AutoCloseable {
    /** The content of a new file. */
    interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** The names of all files below a folder. It is empty only if the store says that there is none. */
    List<String> list(String folder) throws IOException;

    /** Searches the whole store, which may be large, until a file has a matching name. */
    Optional<String> find(Predicate<String> wanted) throws IOException;

    /** Writes a file, which gets its name only when it is complete and durable. */
    void write(String name, Content content) throws IOException;

    InputStream read(String name) throws IOException;

    /** Succeeds if the file does not exist. */
    void delete(String name) throws IOException;

    @Override
    void close();
}
