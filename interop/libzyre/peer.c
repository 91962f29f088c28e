/*  Runs a node of the C Zyre library for a Go test. It reads commands from standard input
    and prints events to standard output, one JSON object per line. The members of a
    command must be strings without escapes. See ../README.md. */

#include <pthread.h>
#include <zyre.h>

static zyre_t *node;
static int pause_ms;        /*  after each event, as in a busy application */

/*  Returns a copy of a string member of a command. The process is short-lived, so callers
    do not free it. */
static char *
member (const char *line, const char *name)
{
    char quoted [32];
    snprintf (quoted, sizeof quoted, "\"%s\":\"", name);
    const char *from = strstr (line, quoted);
    if (!from) {
        fprintf (stderr, "no member %s in %s", name, line);
        exit (1);
    }
    from += strlen (quoted);
    return strndup (from, strcspn (from, "\""));
}

/*  Decodes the member "frames": each frame in hexadecimal, followed by a comma. */
static zmsg_t *
frames_of (const char *line)
{
    zmsg_t *message = zmsg_new ();
    for (const char *at = member (line, "frames"); *at; at++) {
        size_t size = strcspn (at, ",") / 2;
        zframe_t *frame = zframe_new (NULL, size);
        for (size_t i = 0; i < size; i++, at += 2) {
            char digits [] = { at [0], at [1], 0 };
            zframe_data (frame) [i] = (byte) strtoul (digits, NULL, 16);
        }
        zmsg_append (message, &frame);
    }
    return message;
}

/*  Prints a JSON string. NULL is printed as an empty string. */
static void
print_string (const char *text)
{
    putchar ('"');
    for (const byte *at = (const byte *) (text? text: ""); *at; at++) {
        bool needs_escape = *at < ' ' || *at == '"' || *at == '\\';
        printf (needs_escape? "\\u%04x": "%c", *at);
    }
    putchar ('"');
}

static void
print_member (const char *name, const char *value)
{
    printf (",\"%s\":", name);
    print_string (value);
}

static void
print_headers (zhash_t *headers)
{
    const char *separator = "";
    printf (",\"headers\":{");
    for (const char *value = zhash_first (headers); value; value = zhash_next (headers)) {
        printf ("%s", separator);
        print_string (zhash_cursor (headers));
        putchar (':');
        print_string (value);
        separator = ",";
    }
    putchar ('}');
}

static void
print_frames (zmsg_t *message)
{
    zarmour_t *base64 = zarmour_new ();
    const char *separator = "";
    printf (",\"frames\":[");
    for (zframe_t *frame = zmsg_first (message); frame; frame = zmsg_next (message)) {
        char *text = NULL;
        if (zframe_size (frame))
            text = zarmour_encode (base64, zframe_data (frame), zframe_size (frame));
        printf ("%s{\"content\":\"%s\"}", separator, text? text: "");
        zstr_free (&text);
        separator = ",";
    }
    putchar (']');
    zarmour_destroy (&base64);
}

/*  Prints the events of the node. They arrive on another socket than the one that carries
    commands, so this thread and the main one share no socket. */
static void *
print_events (void *unused)
{
    zyre_event_t *event;
    while ((event = zyre_event_new (node))) {
        printf ("{\"event\":\"%s\"", zyre_event_type (event));
        print_member ("peer", zyre_event_peer_uuid (event));
        print_member ("name", zyre_event_peer_name (event));
        print_member ("endpoint", zyre_event_peer_addr (event));
        print_member ("group", zyre_event_group (event));
        if (zyre_event_headers (event))
            print_headers (zyre_event_headers (event));
        if (zyre_event_msg (event))
            print_frames (zyre_event_msg (event));
        puts ("}");
        zyre_event_destroy (&event);
        zclock_sleep (pause_ms);
    }
    return unused;
}

static void
start (void)
{
    if (zyre_start (node) != 0) {
        fprintf (stderr, "zyre_start failed\n");
        exit (1);
    }
    printf ("{\"event\":\"started\",\"peer\":\"%s\"}\n", zyre_uuid (node));
    pthread_t thread;
    pthread_create (&thread, NULL, print_events, NULL);
}

/*  Starts the node as the client of package plainloop. It sends a burst to the first peer that
    joins a group, and reports when it has received as many whispers. */
static void
burst (int count, size_t size, bool shouts)
{
    void *body = calloc (size, 1);
    zyre_start (node);
    for (int received = 0; received < count;) {
        zyre_event_t *event = zyre_event_new (node);
        received += streq (zyre_event_type (event), "WHISPER");
        for (int i = 0; i < count && streq (zyre_event_type (event), "JOIN"); i++) {
            zmsg_t *message = zmsg_new ();
            zmsg_addmem (message, body, size);
            if (shouts)
                zyre_shout (node, zyre_event_group (event), &message);
            else
                zyre_whisper (node, zyre_event_peer_uuid (event), &message);
        }
        zyre_event_destroy (&event);
    }
    puts ("{\"event\":\"answered\"}");
}

#ifdef ZYRE_BUILD_DRAFT_API
/*  Enables CURVE with a certificate file, and admits the keys in a directory. */
static void
secure (const char *cert_path, const char *allowed)
{
    zactor_t *authenticator = zactor_new (zauth, NULL);
    zstr_sendx (authenticator, "CURVE", allowed, NULL);
    zsock_wait (authenticator);
    zcert_t *cert = zcert_load (cert_path);
    assert (cert);
    zyre_set_zcert (node, cert);
    zyre_set_header (node, "X-PUBLICKEY", "%s", zcert_public_txt (cert));
}
#endif

static void
perform (const char *line)
{
    const char *command = member (line, "do");
    zmsg_t *message;
    if (streq (command, "header"))
        zyre_set_header (node, member (line, "name"), "%s", member (line, "value"));
    else if (streq (command, "port"))
        zyre_set_port (node, atoi (member (line, "port")));
    else if (streq (command, "start")) {
        pause_ms = atoi (member (line, "pause_ms"));
        start ();
    }
    else if (streq (command, "burst"))
        burst (atoi (member (line, "count")), atoi (member (line, "size")),
               streq (member (line, "shouts"), "true"));
    else if (streq (command, "stop"))
        zyre_stop (node);
    else if (streq (command, "join"))
        zyre_join (node, member (line, "group"));
    else if (streq (command, "leave"))
        zyre_leave (node, member (line, "group"));
    else if (streq (command, "whisper")) {
        message = frames_of (line);
        zyre_whisper (node, member (line, "peer"), &message);
    }
    else if (streq (command, "shout")) {
        message = frames_of (line);
        zyre_shout (node, member (line, "group"), &message);
    }
    else if (streq (command, "endpoint"))
        zyre_set_endpoint (node, "%s", member (line, "endpoint"));
    else if (streq (command, "gossip-bind"))
        zyre_gossip_bind (node, "%s", member (line, "endpoint"));
    else if (streq (command, "gossip-connect"))
        zyre_gossip_connect (node, "%s", member (line, "endpoint"));
#ifdef ZYRE_BUILD_DRAFT_API
    else if (streq (command, "secure"))
        secure (member (line, "cert"), member (line, "allow"));
    else if (streq (command, "contest"))
        zyre_set_contest_in_group (node, member (line, "group"));
#endif
    else {
        fprintf (stderr, "unknown command %s\n", command);
        exit (1);
    }
}

int
main (int argc, char **argv)
{
    if (argc != 3) {
        fprintf (stderr, "usage: %s INTERFACE NAME\n", argv [0]);
        return 2;
    }
    setvbuf (stdout, NULL, _IOLBF, 0);
    zsys_init ();
    zsys_set_logstream (stderr);
    node = zyre_new (argv [2]);
    zyre_set_interface (node, argv [1]);
    printf ("{\"event\":\"up\",\"pid\":%d}\n", (int) getpid ());

    char *line = NULL;
    size_t capacity = 0;
    while (getline (&line, &capacity, stdin) > 0)
        perform (line);
    _exit (0);      /*  CZMQ's exit handler would close the socket under the other thread. */
}
