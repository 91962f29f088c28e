/* Measures the same as ../roundtrip, with Zenoh: two peers on loopback TCP, without scouting.
 *
 *   bench echo ENDPOINT          listens, and publishes each "ping" as a "pong", until it is ended
 *   bench ping ENDPOINT COUNT    connects, and prints the median round trip in microseconds
 *
 * It favors Zenoh: messages are express, so they skip batching, and the echo replies from Zenoh's
 * callback, so it wakes no other thread.
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <zenoh.h>

enum { SIZE = 64, WARM_UP = 500, QUEUE = 16 };

static z_owned_session_t session;
static z_owned_publisher_t publisher;

static void check(int ok, const char *what)
{
    if (!ok) {
        fprintf(stderr, "bench: cannot %s\n", what);
        exit(1);
    }
}

static void set(z_owned_config_t *config, const char *key, const char *json)
{
    check(zc_config_insert_json5(z_loan_mut(*config), key, json) == Z_OK, "configure Zenoh");
}

static void open_session(int listens, const char *endpoint)
{
    char list[128];
    snprintf(list, sizeof list, "[\"tcp/%s\"]", endpoint);
    z_owned_config_t config;
    z_config_default(&config);
    set(&config, "mode", "\"peer\"");
    set(&config, "scouting/multicast/enabled", "false");
    set(&config, "scouting/gossip/enabled", "false");
    set(&config, "listen/endpoints", listens ? list : "[]");
    set(&config, "connect/endpoints", listens ? "[]" : list);
    check(z_open(&session, z_move(config), NULL) == Z_OK, "open a session");
}

static void declare_publisher(const char *topic)
{
    z_view_keyexpr_t key;
    z_view_keyexpr_from_str(&key, topic);
    z_publisher_options_t options;
    z_publisher_options_default(&options);
    options.congestion_control = Z_CONGESTION_CONTROL_BLOCK;
    options.is_express = true;
    check(z_declare_publisher(z_loan(session), &publisher, z_loan(key), &options) == Z_OK, "declare a publisher");
}

static void subscribe(const char *topic, z_owned_closure_sample_t *handler)
{
    z_view_keyexpr_t key;
    z_view_keyexpr_from_str(&key, topic);
    check(z_declare_background_subscriber(z_loan(session), z_loan(key), z_move(*handler), NULL) == Z_OK, "subscribe");
}

static void reply(z_loaned_sample_t *sample, void *unused)
{
    (void)unused;
    z_owned_bytes_t payload;
    z_bytes_clone(&payload, z_sample_payload(sample));
    check(z_publisher_put(z_loan(publisher), z_move(payload), NULL) == Z_OK, "reply");
}

static void echo(void)
{
    declare_publisher("pong");
    z_owned_closure_sample_t handler;
    z_closure(&handler, reply, NULL, NULL);
    subscribe("ping", &handler);
    pause();
}

static double microseconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1e6 + now.tv_nsec / 1e3;
}

static int compare(const void *a, const void *b)
{
    double x = *(const double *)a, y = *(const double *)b;
    return (x > y) - (x < y);
}

static void ping(int count)
{
    z_owned_closure_sample_t handler;
    z_owned_fifo_handler_sample_t pongs;
    z_fifo_channel_sample_new(&handler, &pongs, QUEUE);
    subscribe("pong", &handler);
    declare_publisher("ping");
    for (z_matching_status_t status = {false}; !status.matching; usleep(10000))
        check(z_publisher_get_matching_status(z_loan(publisher), &status) == Z_OK, "look for the echo");

    static uint8_t message[SIZE];
    double *times = calloc(WARM_UP + count, sizeof *times);
    check(times != NULL, "allocate memory");
    for (int i = 0; i < WARM_UP + count; i++) {
        double start = microseconds();
        z_owned_bytes_t payload;
        z_bytes_from_static_buf(&payload, message, SIZE);
        check(z_publisher_put(z_loan(publisher), z_move(payload), NULL) == Z_OK, "publish");
        z_owned_sample_t pong;
        check(z_recv(z_loan(pongs), &pong) == Z_OK, "receive");
        z_drop(z_move(pong));
        times[i] = microseconds() - start;
    }
    qsort(times + WARM_UP, count, sizeof *times, compare);
    printf("%.1f\n", times[WARM_UP + count / 2]);
    free(times);
}

int main(int argc, char **argv)
{
    int echoes = argc == 3 && strcmp(argv[1], "echo") == 0;
    int pings = argc == 4 && strcmp(argv[1], "ping") == 0 && atoi(argv[3]) > 0;
    if (!echoes && !pings) {
        fprintf(stderr, "usage: bench echo ENDPOINT | bench ping ENDPOINT COUNT\n");
        return 2;
    }
    open_session(echoes, argv[2]);
    if (echoes)
        echo();
    else
        ping(atoi(argv[3]));
    z_drop(z_move(publisher));
    z_drop(z_move(session));
    return 0;
}
