package dev.rondo.examples.social;

import java.time.Instant;

/** A user's public message. */
record Post(String author, String text, Instant time) implements Timeline.Item {}
