/*
 * The entry point of the image. It starts the JVM with the files for a member or for an agent, because the image has
 * no shell. If only a settings file says that the process is an agent, JvmRestart corrects the choice.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>
#include <unistd.h>

int main(int count, char **arguments) {
    static const char flag[] = "--form=";
    const char *form = getenv("SYNOD_FORM");
    char *command[count + 2];
    for (int i = 1; i < count; i++) {
        if (strncmp(arguments[i], flag, strlen(flag)) == 0) {
            form = arguments[i] + strlen(flag);
        } else if (strcmp(arguments[i], "--form") == 0) {
            form = arguments[i + 1];
        }
        command[i + 1] = arguments[i];
    }
    command[0] = "/opt/synod/runtime/bin/java";
    command[1] = form && strcmp(form, "agent") == 0 ? "@/opt/synod/lib/agent.start" : "@/opt/synod/lib/sidecar.start";
    command[count + 1] = nullptr;
    execv(command[0], command);
    perror("synod: the JVM cannot be started");
    return EX_OSERR;
}
