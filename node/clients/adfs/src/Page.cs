using System;
using System.Linq;
using System.Net;
using Microsoft.IdentityServer.Web.Authentication.External;

namespace Quorate.Adfs
{
    /// A form inside AD FS's page, with the class names of AD FS's themes. Every page also works without scripts.
    sealed class Page : IAdapterPresentationForm
    {
        public const string CodeField = "QuorateCode";
        public const string UseCodeField = "QuorateUseCode";
        /// Followed by the index of the choice.
        public const string ChoiceField = "QuorateChoice";

        readonly Func<int, string> render;

        Page(Func<int, string> render)
        {
            this.render = render;
        }

        public static Page Code(Challenge challenge) => new Page(lcid =>
        {
            var input = CodeInput(challenge, lcid) + Submit(Text.Continue.In(lcid));
            var choices = Choices(challenge, lcid);
            // Separate forms, so that the Enter key always sends the code.
            if (challenge.TakesCode || challenge.Waits || choices == "")
                return Form(SentTo(challenge, lcid) + input) + Form(choices);
            return Form(Paragraph(Text.Choose.In(lcid)) + choices) + Form(input);
        });

        /// This page reloads itself, so it has no text field. `challenge` is null if the first step has to wait.
        public static Page Waiting(Challenge challenge) => new Page(lcid =>
        {
            var html = Paragraph((challenge?.Number == null ? Text.Waiting : Text.EnterNumber).In(lcid));
            if (challenge?.Number != null)
                html += $"<p id='quorateNumber' style='font-size:3em;margin:0 0 20px'>{Encode(challenge.Number)}</p>";
            if (challenge?.Waits == true)
                html += SentTo(challenge, lcid) + Link(UseCodeField, Text.UseCode.In(lcid)) + Choices(challenge, lcid);
            return Form(html) + PostAfter(Limits.PollIntervalMs, lcid);
        });

        public static Page Continuing() => new Page(lcid => PostAfter(0, lcid));

        public static Page Retry(Text reason, string detail = null) =>
            new Page(lcid => Form(Alert(reason.In(lcid)) + Paragraph(detail) + Submit(Text.TryAgain.In(lcid))));

        public static Page Error(Text reason) => new Page(lcid => Alert(reason.In(lcid)));

        public string GetPageTitle(int lcid) => Text.Title.In(lcid);

        public string GetFormPreRenderHtml(int lcid) => null;

        public string GetFormHtml(int lcid) => $"<div id='loginArea'>{render(lcid)}</div>";

        // AD FS fills in the two placeholders.
        static string Form(string html, string attributes = "") => html == "" ? "" :
            $"<form method='post' class='groupMargin'{attributes}>"
            + "<input type='hidden' name='AuthMethod' value=\"%AuthMethod%\">"
            + $"<input type='hidden' name='Context' value=\"%Context%\">{html}</form>";

        // Office shows sign-in pages in Internet Explorer, hence the old syntax.
        static string PostAfter(int delayMs, int lcid) =>
            Form(Submit(Text.Continue.In(lcid)), " id='quoratePoll'") + @"<script>(function () {
                var poll = document.getElementById('quoratePoll');
                var timer = setTimeout(function () { poll.submit(); }, " + delayMs + @");
                poll.style.display = 'none';
                document.addEventListener('submit', function () { clearTimeout(timer); });
            })();</script>";

        static string CodeInput(Challenge challenge, int lcid)
        {
            var label = !challenge.TakesCode ? Text.RecoveryCode : challenge.HasPin ? Text.EnterPin : Text.EnterCode;
            var type = challenge.HasPin ? "password" : "text";
            return $"<label for='quorateCode' class='block'>{Encode(label.In(lcid))}</label>"
                + $"<input id='quorateCode' name='{CodeField}' type='{type}' maxlength='{Limits.TypedBytes}' autofocus"
                + " class='text fullWidth' autocomplete='one-time-code' autocapitalize='off' spellcheck='false'>";
        }

        static string Choices(Challenge challenge, int lcid) => string.Concat(challenge.Choices.Select((choice, at) =>
        {
            var hint = string.IsNullOrEmpty(choice.Hint) ? "" : $" ({choice.Hint})";
            return Link(ChoiceField + at, Text.OfMethod(choice.Method).In(lcid) + hint);
        }));

        static string SentTo(Challenge challenge, int lcid) =>
            challenge.SentTo == null ? "" : Paragraph(string.Format(Text.SentTo.In(lcid), challenge.SentTo));

        static string Link(string name, string text) =>
            $"<div><button type='submit' name='{name}' value='1' style='background:none;border:0;padding:6px 0;"
            + $"color:#0067b8;font:inherit;text-align:left;cursor:pointer'>{Encode(text)}</button></div>";

        static string Submit(string text) =>
            $"<div class='submitMargin'><input type='submit' class='submit' value='{Encode(text)}'></div>";

        static string Alert(string text) => $"<p class='error groupMargin' role='alert'>{Encode(text)}</p>";

        static string Paragraph(string text) => text == null ? "" : $"<p class='groupMargin'>{Encode(text)}</p>";

        // A percent sign could start one of AD FS's placeholders.
        static string Encode(string text) => WebUtility.HtmlEncode(text).Replace("%", "&#37;");
    }
}
