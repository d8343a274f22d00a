package dev.synod.simulation.mutants;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All planted bugs: the files of {@code tests/simulation/src/main/mutants}, in the order of their names.
 */
public final class MutantCatalogue {
    static final String ENDING = ".patch";
    private static final Path FOLDER = Path.of("tests", "simulation", "src", "main", "mutants");

    private final List<Mutant> all;

    private MutantCatalogue(List<Mutant> all) {
        this.all = all;
    }

    /**
     * Reads the catalogue.
     *
     * @throws IllegalStateException if the sources are missing
     * @throws IllegalArgumentException if a file is invalid
     */
    public static MutantCatalogue read() {
        Path folder = tree().resolve(FOLDER);
        List<Mutant> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                String name = String.valueOf(file.getFileName());
                if (!name.endsWith(ENDING)) {
                    throw new IllegalArgumentException(file + " does not end with " + ENDING);
                }
                all.add(MutantFile.read(name.substring(0, name.length() - ENDING.length()),
                        Files.readAllLines(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the planted bugs cannot be read", e);
        }
        return new MutantCatalogue(all);
    }

    /** The top of the source tree, to which the planted bugs are applied. */
    static Path tree() {
        // tests/simulation/run sets the property, because it can be started in any folder.
        String tree = System.getProperty("synod.tree");
        return tree == null ? Repository.root() : Path.of(tree);
    }

    /** All mutants, including those that the simulation cannot find. */
    public List<Mutant> all() {
        return all;
    }

    /**
     * The mutants with these names.
     *
     * @throws IllegalArgumentException if there is none with a name
     */
    public List<Mutant> named(List<String> names) {
        List<Mutant> found = new ArrayList<>();
        for (String name : names) {
            Mutant mutant = find(name);
            if (mutant == null) {
                throw new IllegalArgumentException("'" + name + "' is not a mutant; there are "
                        + all.stream().map(Mutant::id).toList());
            }
            found.add(mutant);
        }
        return found;
    }

    private @Nullable Mutant find(String name) {
        for (Mutant mutant : all) {
            if (mutant.isNamed(name)) {
                return mutant;
            }
        }
        return null;
    }

    /** Part {@code share} of {@code shares}, from 1. Every mutant is in exactly one part. */
    public List<Mutant> share(int share, int shares) {
        List<Mutant> part = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if (i % shares == share - 1) {
                part.add(all.get(i));
            }
        }
        return part;
    }
}
