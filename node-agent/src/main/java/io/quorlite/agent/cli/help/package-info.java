/**
 * The help texts and the Markdown reference, built from picocli's model and the resource {@code commands.txt}. These
 * classes are loaded only if help is shown.
 */
@NullMarked
package io.quorlite.agent.cli.help;

import org.jspecify.annotations.NullMarked;
