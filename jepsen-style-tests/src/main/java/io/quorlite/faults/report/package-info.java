/** The output of a run: a folder with its history, JSON results and HTML report. */
@NullMarked
package io.quorlite.faults.report;

import org.jspecify.annotations.NullMarked;
