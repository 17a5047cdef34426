/// Tests of the recovery of PD, with scripted stores.
@NullMarked
package dev.cairn.pd.recovery;

import org.jspecify.annotations.NullMarked;
