package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Outside;
import dev.synod.simulation.port.TraceKind;
import dev.synod.simulation.port.WorldFacts;
import java.util.function.Supplier;

/** Connects processes outside the machines with the world. */
record SimOutside(World world, Healer healer, SeededRandom random) implements Outside {
    @Override
    public WorldFacts facts() {
        return world;
    }

    @Override
    public boolean isHealed() {
        return world.isHealed();
    }

    @Override
    public void at(long nanos, Runnable event) {
        world.at(nanos, () -> {
            if (!healer.hasOutsideFinished()) {
                run(event);
            }
        });
    }

    private static void run(Runnable event) {
        try {
            event.run();
        } catch (Violation | RunFailed e) {
            throw e;
        } catch (RuntimeException e) {
            throw new RunFailed("uncaught", "a process outside the machines threw " + Failures.describe(e));
        }
    }

    @Override
    public int anyMachine() {
        return world.anyMachine(random);
    }

    @Override
    public void enter(int machine, Runnable call) {
        SimProcess process = world.machine(machine).process();
        if (process != null) {
            process.handle(() -> process.enter(TraceKind.WOKEN, "", call));
        }
    }

    @Override
    public void pause(int machine, long nanos) {
        world.lifecycle().pause(world.machine(machine), nanos);
    }

    @Override
    public void note(long value, Supplier<String> text) {
        Journal journal = world.journal();
        journal.note(TraceKind.OUTSIDE, -1, -1, value, journal.isTraced() ? text.get() : "", null);
    }
}
