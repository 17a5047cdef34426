/// Tests of scattering.
@NullMarked
package dev.cairn.pd.schedule.scatter;

import org.jspecify.annotations.NullMarked;
