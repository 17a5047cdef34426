/// Table and index scans, which read key ranges in batches and decode columns on demand.
@NullMarked
package dev.cairn.coprocessor.scan;

import org.jspecify.annotations.NullMarked;
