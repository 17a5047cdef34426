/// Quotas and resource groups in PD.
@NullMarked
package dev.cairn.pd.feature.quota;

import org.jspecify.annotations.NullMarked;
