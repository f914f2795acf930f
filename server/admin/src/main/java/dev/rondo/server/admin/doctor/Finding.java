package dev.rondo.server.admin.doctor;

/**
 * Something that an operator should know.
 *
 * @param finding the name of its {@link Check}
 * @param text what was found, and where
 * @param remedy what helps
 * @param command the command that the remedy names; empty for none
 */
public record Finding(
    String finding, Severity severity, String text, String remedy, String command) {}
