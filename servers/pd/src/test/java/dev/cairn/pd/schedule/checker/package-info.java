/// Tests of the merge limits. The checkers themselves are tested in the driver package.
@NullMarked
package dev.cairn.pd.schedule.checker;

import org.jspecify.annotations.NullMarked;
