using System;
using System.Diagnostics;

namespace Quorate.Adfs
{
    /// Entries in the Application event log. The guide lists the IDs. Verdicts are in the cluster's audit log instead.
    static class Log
    {
        public static void Loaded(Settings settings) => Write(
            1, EventLogEntryType.Information, $"Version {Release.Version} uses {string.Join(", ", settings.Servers)}.");

        public static void InvalidSettings(Exception error) =>
            Write(2, EventLogEntryType.Error, $"The settings are missing or invalid: {error.Message}");

        public static void FailedOver(Exception error) =>
            Write(3, EventLogEntryType.Warning, $"Switched to another node. {error.Message}");

        public static void Failed(Exception error) =>
            Write(4, EventLogEntryType.Error, $"A request failed. {error.Message}");

        public static void SlowVerification(string warning) => Write(5, EventLogEntryType.Warning, warning);

        public static void UnknownProxies(string warning) => Write(6, EventLogEntryType.Warning, warning);

        static void Write(int id, EventLogEntryType type, string message)
        {
            try
            {
                EventLog.WriteEntry("Quorate AD FS", message, type, id);
            }
            catch (Exception)
            {
                // A full log or a missing event source must not stop sign-ins.
            }
        }
    }
}
