/* Measures the same as "zyre bench floor", with libzmq's sockets: a DEALER in one process
 * sends messages of two frames, the header of a WHISPER and a body, to a ROUTER in
 * another over loopback TCP.
 *
 *   bench rate COUNT SIZE    prints whisper_rate N msg/s, from the first message to the last
 *   bench rtt COUNT SIZE     prints rtt_p50 N us and rtt_p99 N us, after 200 more to warm up
 *
 * With "curve" as a fourth argument, the connection is encrypted with CURVE.
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <zmq.h>

enum { HEAD = 6, WARM_UP = 200, QUEUE = 65536 };

/* The key pairs of both ends in Z85, empty without CURVE. */
static struct {
    char public_key[41], secret_key[41];
} client, server;

static void check(int ok, const char *what)
{
    if (!ok) {
        fprintf(stderr, "bench: %s: %s\n", what, zmq_strerror(zmq_errno()));
        exit(1);
    }
}

static long long now_ns(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000000000LL + t.tv_nsec;
}

/* Opens a socket with the same queue length that a node of this project has for each peer. */
static void *open_socket(void *context, int type)
{
    void *s = zmq_socket(context, type);
    int queue = QUEUE, linger = -1;
    check(s != NULL, "zmq_socket");
    check(zmq_setsockopt(s, ZMQ_SNDHWM, &queue, sizeof queue) == 0, "SNDHWM");
    check(zmq_setsockopt(s, ZMQ_RCVHWM, &queue, sizeof queue) == 0, "RCVHWM");
    check(zmq_setsockopt(s, ZMQ_LINGER, &linger, sizeof linger) == 0, "LINGER");
    if (server.public_key[0] && type == ZMQ_ROUTER) {
        int yes = 1;
        check(zmq_setsockopt(s, ZMQ_CURVE_SERVER, &yes, sizeof yes) == 0, "CURVE_SERVER");
        check(zmq_setsockopt(s, ZMQ_CURVE_SECRETKEY, server.secret_key, 41) == 0, "CURVE_SECRETKEY");
    } else if (server.public_key[0]) {
        check(zmq_setsockopt(s, ZMQ_CURVE_SERVERKEY, server.public_key, 41) == 0, "CURVE_SERVERKEY");
        check(zmq_setsockopt(s, ZMQ_CURVE_PUBLICKEY, client.public_key, 41) == 0, "CURVE_PUBLICKEY");
        check(zmq_setsockopt(s, ZMQ_CURVE_SECRETKEY, client.secret_key, 41) == 0, "CURVE_SECRETKEY");
    }
    return s;
}

static void send_whisper(void *s, unsigned seq, const char *body, size_t size)
{
    unsigned char head[HEAD] = {0xaa, 0xa1, 2, 2, seq >> 8 & 0xff, seq & 0xff};
    check(zmq_send(s, head, HEAD, ZMQ_SNDMORE) == HEAD, "zmq_send");
    check(zmq_send(s, body, size, 0) == (int)size, "zmq_send");
}

/* Receives a message as zmq_msg_t, so that libzmq doesn't copy the body, and keeps the
 * routing ID if there is one. */
static void receive_whisper(void *s, int routed, zmq_msg_t *id, zmq_msg_t *body, size_t size)
{
    zmq_msg_t head;
    if (routed)
        check(zmq_msg_recv(id, s, 0) > 0, "routing ID");
    zmq_msg_init(&head);
    check(zmq_msg_recv(&head, s, 0) == HEAD && ((unsigned char *)zmq_msg_data(&head))[1] == 0xa1, "head");
    check(zmq_msg_recv(body, s, 0) == (int)size, "body");
    zmq_msg_close(&head);
}

static int compare(const void *a, const void *b)
{
    long long x = *(const long long *)a, y = *(const long long *)b;
    return (x > y) - (x < y);
}

static void dealer(const char *endpoint, int rtt, long count, size_t size)
{
    void *context = zmq_ctx_new(), *s = open_socket(context, ZMQ_DEALER);
    char *body = calloc(1, size + 1);
    long long *took = calloc(count, sizeof *took);
    zmq_msg_t answer;
    check(zmq_connect(s, endpoint) == 0, "zmq_connect");
    if (!rtt) {
        for (long i = 0; i < count; i++)
            send_whisper(s, i + 1, body, size);
    } else {
        zmq_msg_init(&answer);
        for (long i = -WARM_UP; i < count; i++) {
            long long began = now_ns();
            send_whisper(s, i + WARM_UP + 1, body, size);
            receive_whisper(s, 0, NULL, &answer, size);
            if (i >= 0)
                took[i] = now_ns() - began;
        }
        qsort(took, count, sizeof *took, compare);
        printf("rtt_p50 %lld us\nrtt_p99 %lld us\n", took[count / 2] / 1000, took[count * 99 / 100] / 1000);
        zmq_msg_close(&answer);
    }
    zmq_close(s);
    zmq_ctx_term(context);
    free(took);
    free(body);
}

static void router(void *s, int rtt, long count, size_t size)
{
    long long began = 0;
    zmq_msg_t id, body;
    char *answer = calloc(1, size + 1);
    zmq_msg_init(&id);
    zmq_msg_init(&body);
    for (long i = 0; i < count + (rtt ? WARM_UP : 0); i++) {
        receive_whisper(s, 1, &id, &body, size);
        if (i == 0)
            began = now_ns();
        if (rtt) {
            check(zmq_msg_send(&id, s, ZMQ_SNDMORE) > 0, "routing ID");
            send_whisper(s, i + 1, answer, size);
        }
    }
    if (!rtt)
        printf("whisper_rate %.0f msg/s\n", (count - 1) / ((now_ns() - began) / 1e9));
    zmq_msg_close(&id);
    zmq_msg_close(&body);
    free(answer);
}

int main(int argc, char **argv)
{
    int curve = argc == 5 && strcmp(argv[4], "curve") == 0;
    int rtt = argc >= 4 && strcmp(argv[1], "rtt") == 0;
    if (argc != 4 + curve || (!rtt && strcmp(argv[1], "rate") != 0) || atol(argv[2]) < 2 || atol(argv[3]) < 0) {
        fprintf(stderr, "usage: bench rate|rtt COUNT SIZE [curve]\n");
        return 2;
    }
    long count = atol(argv[2]);
    size_t size = atol(argv[3]);
    char endpoint[64];
    size_t length = sizeof endpoint;
    int pipes[2], status = 0;
    pid_t child;

    if (curve) {
        check(zmq_curve_keypair(client.public_key, client.secret_key) == 0, "zmq_curve_keypair");
        check(zmq_curve_keypair(server.public_key, server.secret_key) == 0, "zmq_curve_keypair");
    }

    /* Fork before the first context is created: a libzmq context doesn't survive fork. */
    check(pipe(pipes) == 0, "pipe");
    child = fork();
    check(child >= 0, "fork");
    if (child == 0) {
        check(read(pipes[0], endpoint, sizeof endpoint) == sizeof endpoint, "endpoint");
        dealer(endpoint, rtt, count, size);
        return 0;
    }
    void *context = zmq_ctx_new(), *s = open_socket(context, ZMQ_ROUTER);
    check(zmq_bind(s, "tcp://127.0.0.1:*") == 0, "zmq_bind");
    memset(endpoint, 0, sizeof endpoint);
    check(zmq_getsockopt(s, ZMQ_LAST_ENDPOINT, endpoint, &length) == 0, "LAST_ENDPOINT");
    check(write(pipes[1], endpoint, sizeof endpoint) == sizeof endpoint, "endpoint");
    router(s, rtt, count, size);
    waitpid(child, &status, 0);
    zmq_close(s);
    zmq_ctx_term(context);
    return status != 0;
}
