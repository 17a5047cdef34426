/// Tests of hot Regions.
@NullMarked
package dev.cairn.pd.hot;

import org.jspecify.annotations.NullMarked;
