/// Tests of PD's admission control.
@NullMarked
package dev.cairn.pd.admission;

import org.jspecify.annotations.NullMarked;
