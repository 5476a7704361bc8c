/**
 * The node process and its command line. Contains no wire formats. Imports go one way: {@code cli} to {@code node},
 * {@code service} and {@code sysinfo}; {@code node} to {@code admin}; {@code admin} to {@code join}, {@code token} and
 * {@code pki}. Any package may import {@code config} and {@code refusal}, which import none of those packages.
 */
@NullMarked
package io.quorlite.agent;

import org.jspecify.annotations.NullMarked;
