using System;

namespace Quorate.Adfs
{
    static class Limits
    {
        /// The agent API never holds a request open, so a node that is silent for this long is down.
        public static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);
        /// Verifying a certificate takes milliseconds, unless Windows waits for a download.
        public static readonly TimeSpan SlowVerification = TimeSpan.FromSeconds(3);
        /// The cluster records a machine's last contact no more often than this.
        public static readonly TimeSpan CheckInInterval = TimeSpan.FromHours(1);
        /// Each poll reloads the page. This leaves time to read the number and to press a button.
        public const int PollIntervalMs = 3000;
        /// The longest answer that the cluster takes.
        public const int TypedBytes = 128;
        /// Several times the size of a challenge with many choices.
        public const int ResponseBytes = 16 * 1024;
    }
}
