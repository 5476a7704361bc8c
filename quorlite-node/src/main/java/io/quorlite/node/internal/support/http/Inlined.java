package io.quorlite.node.internal.support.http;

/**
 * A record that groups some fields of a flat JSON object. As a component of another record, it is not written as a
 * nested object: its fields take the component's position in the outer object. A null component adds no fields.
 */
public interface Inlined {}
