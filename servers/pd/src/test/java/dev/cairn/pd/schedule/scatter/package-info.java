/// Tests of scattering.
@NullMarked
package dev.cairn.pd.scatter;

import org.jspecify.annotations.NullMarked;
