/*
 * The preStop hook of an agent. A kubelet sends SIGTERM to the agent only after the application has ended, but runs
 * this hook at once. On a busy node, a JVM would start only after the application had stopped.
 */
#include <arpa/inet.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sysexits.h>

int main(int count, char **arguments) {
    static const char request[] = "POST /v1/resign HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    static const char success[] = "HTTP/1.1 200 ";
    char *rest = "";
    long port = count == 2 ? strtol(arguments[1], &rest, 10) : 0;
    if (port < 1 || port > UINT16_MAX || *rest) {
        fputs("usage: synod-resign PROBE_PORT; lets the agent of this pod resign\n", stderr);
        return EX_USAGE;
    }
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons((uint16_t) port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    char answer[1024] = "";
    int agent = socket(AF_INET, SOCK_STREAM, 0);
    /* The agent answers after its drain. The grace period of the pod limits this wait. */
    if (agent < 0 || connect(agent, (struct sockaddr *) &address, sizeof address) < 0
        || send(agent, request, strlen(request), MSG_NOSIGNAL) < 0
        || recv(agent, answer, sizeof answer - 1, MSG_WAITALL) < 0) {
        perror("synod-resign: the agent of this pod does not answer");
        return EXIT_FAILURE;
    }
    if (strncmp(answer, success, strlen(success)) == 0) {
        return EXIT_SUCCESS;
    }
    const char *body = strstr(answer, "\r\n\r\n");
    fprintf(stderr, "synod-resign: %s\n", body ? body + strlen("\r\n\r\n") : "the agent has closed the connection");
    return EXIT_FAILURE;
}
