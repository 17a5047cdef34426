/// Tests of PD's admission control.
@NullMarked
package dev.cairn.pd.api.admission;

import org.jspecify.annotations.NullMarked;
