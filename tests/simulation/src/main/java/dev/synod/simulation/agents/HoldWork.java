package dev.synod.simulation.agents;

/** One request of a {@link HoldClient}, with the work under its grant. */
sealed interface HoldWork permits SetWork, KeyWork, RegistrationWork {
    void begin();

    /** Its claim makes no further call. The work goes on for as long as the client relies on its session. */
    void stop();
}
