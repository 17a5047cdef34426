/// Tests of unsafe recovery.
@NullMarked
package dev.cairn.pd.schedule.unsaferecovery;

import org.jspecify.annotations.NullMarked;
