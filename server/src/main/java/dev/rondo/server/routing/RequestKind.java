package dev.rondo.server.routing;

import dev.rondo.cluster.forward.FieldWriter;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The declaration of a {@link ForwardRequest}: its number, and its fields after that. */
record RequestKind<R extends ForwardRequest>(
    int number, BiConsumer<R, FieldWriter> writer, Function<RequestReader, R> reader) {}
