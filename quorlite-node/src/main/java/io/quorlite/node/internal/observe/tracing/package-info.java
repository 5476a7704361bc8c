/**
 * Exports spans of client calls to an OpenTelemetry collector. It uses the JDK's HTTP client and OTLP/JSON, which all
 * collectors accept, because the OpenTelemetry libraries would add a dozen JARs for one kind of span.
 */
@NullMarked
package io.quorlite.node.internal.observe.tracing;

import org.jspecify.annotations.NullMarked;
