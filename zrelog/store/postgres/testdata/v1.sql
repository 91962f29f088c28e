SELECT pg_catalog.set_config('search_path', '', false);
CREATE SCHEMA zyre_log;
CREATE TABLE zyre_log.groups (
    id integer NOT NULL,
    name text NOT NULL
);
ALTER TABLE zyre_log.groups ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME zyre_log.groups_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE zyre_log.minutes (
    minute integer NOT NULL,
    node integer NOT NULL,
    level smallint NOT NULL,
    event smallint NOT NULL,
    records bigint NOT NULL,
    lost bigint NOT NULL,
    size bigint NOT NULL
);
CREATE TABLE zyre_log.nodes (
    id integer NOT NULL,
    uuid uuid NOT NULL,
    name text DEFAULT ''::text NOT NULL
);
ALTER TABLE zyre_log.nodes ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME zyre_log.nodes_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE zyre_log.records (
    filed bigint NOT NULL,
    place bigint NOT NULL,
    "time" bigint NOT NULL,
    received bigint NOT NULL,
    source integer NOT NULL,
    seq bigint NOT NULL,
    flags smallint NOT NULL,
    level smallint NOT NULL,
    event smallint NOT NULL,
    node integer NOT NULL,
    peer integer NOT NULL,
    grp integer NOT NULL,
    size integer NOT NULL,
    text text NOT NULL,
    attrs json,
    words tsvector NOT NULL
);
ALTER TABLE zyre_log.records ALTER COLUMN place ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME zyre_log.records_place_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE zyre_log.sources (
    id integer NOT NULL,
    node integer NOT NULL,
    name text NOT NULL,
    run bigint NOT NULL,
    last bigint DEFAULT 0 NOT NULL
);
ALTER TABLE zyre_log.sources ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME zyre_log.sources_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE zyre_log.version (
    version integer NOT NULL
);
INSERT INTO zyre_log.groups OVERRIDING SYSTEM VALUE VALUES (1, 'lobby');
INSERT INTO zyre_log.minutes VALUES (29453760, 1, 3, 0, 1, 0, 529);
INSERT INTO zyre_log.minutes VALUES (29453760, 1, 3, 1, 1, 0, 400);
INSERT INTO zyre_log.minutes VALUES (29453760, 1, 3, 3, 1, 0, 412);
INSERT INTO zyre_log.minutes VALUES (29453760, 1, 3, 10, 1, 12, 432);
INSERT INTO zyre_log.nodes OVERRIDING SYSTEM VALUE VALUES (1, '01000000-0000-0000-0000-000000000000', 'ann');
INSERT INTO zyre_log.nodes OVERRIDING SYSTEM VALUE VALUES (2, '02000000-0000-0000-0000-000000000000', 'bob');
INSERT INTO zyre_log.records OVERRIDING SYSTEM VALUE VALUES (1767225600000000000, 1, 1767225600000000000, 1767225600000001000, 1, 1, 0, 3, 3, 1, 2, 0, 412, 'bob', NULL, '''bob''');
INSERT INTO zyre_log.records OVERRIDING SYSTEM VALUE VALUES (1767225601000000000, 2, 1767225601000000000, 1767225601000001000, 1, 2, 0, 3, 1, 1, 2, 1, 400, '', NULL, '');
INSERT INTO zyre_log.records OVERRIDING SYSTEM VALUE VALUES (1767225602000000000, 3, 1767225602000000000, 1767225602000001000, 1, 3, 0, 3, 10, 1, 0, 0, 432, '', '{"lost":12}', '''12'' ''lost''');
INSERT INTO zyre_log.records OVERRIDING SYSTEM VALUE VALUES (1767225603000000000, 4, 1767225603000000000, 1767225603000001000, 1, 4, 3, 3, 0, 1, 0, 0, 529, 'Grüße from the room', '{"door":"open"}', '''door'' ''from'' ''grüße'' ''open'' ''room'' ''the''');
INSERT INTO zyre_log.sources OVERRIDING SYSTEM VALUE VALUES (1, 1, 'ann', 7, 4);
INSERT INTO zyre_log.version VALUES (1);
SELECT pg_catalog.setval('zyre_log.groups_id_seq', 1, true);
SELECT pg_catalog.setval('zyre_log.nodes_id_seq', 2, true);
SELECT pg_catalog.setval('zyre_log.records_place_seq', 4, true);
SELECT pg_catalog.setval('zyre_log.sources_id_seq', 1, true);
ALTER TABLE ONLY zyre_log.groups
    ADD CONSTRAINT groups_name_key UNIQUE (name);
ALTER TABLE ONLY zyre_log.groups
    ADD CONSTRAINT groups_pkey PRIMARY KEY (id);
ALTER TABLE ONLY zyre_log.minutes
    ADD CONSTRAINT minutes_pkey PRIMARY KEY (minute, node, level, event);
ALTER TABLE ONLY zyre_log.nodes
    ADD CONSTRAINT nodes_pkey PRIMARY KEY (id);
ALTER TABLE ONLY zyre_log.nodes
    ADD CONSTRAINT nodes_uuid_key UNIQUE (uuid);
ALTER TABLE ONLY zyre_log.records
    ADD CONSTRAINT records_pkey PRIMARY KEY (filed, place);
ALTER TABLE ONLY zyre_log.sources
    ADD CONSTRAINT sources_node_run_name_key UNIQUE (node, run, name);
ALTER TABLE ONLY zyre_log.sources
    ADD CONSTRAINT sources_pkey PRIMARY KEY (id);
CREATE INDEX records_event ON zyre_log.records USING btree (event, filed, place) WHERE (event <> 0);
CREATE INDEX records_grp ON zyre_log.records USING btree (grp, filed, place) WHERE (grp <> 0);
CREATE INDEX records_level ON zyre_log.records USING btree (level, filed, place) WHERE (level < 3);
CREATE INDEX records_node ON zyre_log.records USING btree (node, filed, place);
CREATE INDEX records_peer ON zyre_log.records USING btree (peer, filed, place) WHERE (peer <> 0);
CREATE INDEX records_words ON zyre_log.records USING gin (words);
ALTER TABLE ONLY zyre_log.sources
    ADD CONSTRAINT sources_node_fkey FOREIGN KEY (node) REFERENCES zyre_log.nodes(id);
