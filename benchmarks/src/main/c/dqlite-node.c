/* A dqlite node with default settings, for the SQL benchmark. It runs until SIGTERM. */
#include <dqlite.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

int main(int count, char **words) {
    if (count != 4) {
        fprintf(stderr, "usage: %s ID HOST:PORT DIRECTORY\n", words[0]);
        return 2;
    }
    /* Block signals before the node's threads start, because they inherit the signal mask. */
    sigset_t ending;
    sigemptyset(&ending);
    sigaddset(&ending, SIGTERM);
    sigaddset(&ending, SIGINT);
    sigprocmask(SIG_BLOCK, &ending, NULL);

    dqlite_node *node = NULL;
    if (dqlite_node_create(strtoull(words[1], NULL, 10), words[2], words[3], &node) != 0
        || dqlite_node_set_bind_address(node, words[2]) != 0 || dqlite_node_start(node) != 0) {
        fprintf(stderr, "dqlite: %s\n", node == NULL ? "no node" : dqlite_node_errmsg(node));
        return 1;
    }
    int signal;
    sigwait(&ending, &signal);
    dqlite_node_stop(node);
    dqlite_node_destroy(node);
    return 0;
}
